from pathlib import Path

import django

SECRET_KEY = "test"
DEBUG = True
TIME_ZONE = "UTC"
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
INSTALLED_APPS = ["synod.django", "notes", *(["django_tasks"] if django.VERSION < (6,) else [])]
DATABASES = {
    alias: {
        "ENGINE": "django.db.backends.sqlite3",
        "NAME": Path(__file__).with_name(f"{alias}.db"),
        "CONN_MAX_AGE": 600,
    }
    for alias in ("default", "other")
}
TASKS = {"default": {"BACKEND": "synod.django.backend.SynodBackend", "QUEUES": ["default", "mail", "unserved"]}}
LOGGING = {"version": 1, "disable_existing_loggers": True}
