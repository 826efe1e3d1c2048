"""An autograder for Gradescope, which runs the grader of ``dqlab grade`` on one submission.

``bundle`` writes the zip file, with the ``wheel`` of dqlab. On the platform, ``run`` grades and ``results`` formats the marks.
The layout follows docs/specs.md, base_images.md and submission_metadata.md of
https://github.com/gradescope/autograder_samples. It is tested in that layout, and has not run on the platform.
"""
