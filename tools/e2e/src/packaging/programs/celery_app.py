"""A Celery application whose broker is in CELERY_BROKER_URL. As a script, it sends one task and prints the result."""

from celery import Celery

app = Celery(backend="file://.")


@app.task(name="add")
def add(left, right):
    return left + right


if __name__ == "__main__":
    print(add.delay(20, 22).get())
