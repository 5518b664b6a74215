"""A Celery application whose subtasks carry only the id of a row. `python -m shop CUSTOMER ROW...` sends its work."""

import os
import sys
from urllib.request import urlopen

import synod
from celery import Celery

app = Celery("shop")
app.conf.broker_url = "synod://"
app.conf.task_default_queue = "mail"


@app.task(name="shop.send_newsletter")
def send_newsletter(rows: list[str]) -> None:
    for row in rows:
        send_mail.delay(row)


@app.task(name="shop.send_mail")
def send_mail(row: str) -> None:
    urlopen(f"{os.environ['PARTNER_URL']}/{row}").close()


if __name__ == "__main__":
    customer, *customer_rows = sys.argv[1:]
    with synod.limit_key(customer):
        send_newsletter.delay(customer_rows)
