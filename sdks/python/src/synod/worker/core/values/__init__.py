"""Moves the large values of attempts between the children and the cluster's value store."""
