"""What `pytest -n` gives to each worker, and when: whole files, and a page of the book with all that looks at it."""

import re

from xdist.scheduler import LoadFileScheduling


class Sharing(LoadFileScheduling):
    """Files in the order of `sort_by_duration`. Of the tests that visit pages, each worker gets all those of a page."""

    def __init__(self, config, log=None):
        super().__init__(config, log)
        config.option.loadscopereorder = False  # it would begin with the files of many short tests

    def _split_scope(self, nodeid):
        page = re.match(r"tests/browser/.*\[(.+?\.html)", nodeid)
        return page[1] if page else super()._split_scope(nodeid)
