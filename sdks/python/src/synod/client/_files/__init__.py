"""Packs the files that travel with a job, by the rules of `libs/bundles`.

A bundle's id is a hash of its paths, contents and executable bits, which the coordinator computes. So the same files
get the same id from every client, although their archives differ.
"""
