import functools
import io
import os

import boto3
import synod
from shop import checked

ENDPOINT = os.environ["STOCK_URL"]

s3 = boto3.client("s3", endpoint_url=ENDPOINT)


@functools.cache
def shared_client():
    return boto3.client("s3", endpoint_url=ENDPOINT)


@synod.task
def client_at_import(text: str) -> int:
    return checked(int(s3.get_object(Bucket="stock", Key=text)["Body"].read()))


@synod.task
def lazy_client(text: str) -> int:
    """A managed transfer runs in threads of its own."""
    file = io.BytesIO()
    shared_client().download_fileobj("stock", text, file)
    return checked(int(file.getvalue()))
