"""The ordinary job as a handler of Synod."""

import os

import ordinary_job
import synod

wait = synod.handler(os.environ["HANDLER"])(ordinary_job.wait)
