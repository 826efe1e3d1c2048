"""The models and the stored results of `training_race.py`."""
