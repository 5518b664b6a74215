import os
from datetime import timedelta

SECRET_KEY = os.environ.get("SECRET_KEY", "only for trying the example")
ALLOWED_HOSTS = ["127.0.0.1", "localhost"]
INSTALLED_APPS = ["synod.django", "shop"]
MIDDLEWARE = ["django.middleware.common.CommonMiddleware"]
ROOT_URLCONF = "config.urls"
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"

# The variables PGHOST, PGPORT, PGUSER and PGPASSWORD say where Postgres is.
DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": os.environ.get("PGDATABASE", "shop"),
        "CONN_MAX_AGE": 600,
    }
}

# The cluster's address comes from SYNOD_ADDRESS. While the cluster is down, a request fails after three seconds.
SYNOD = {"DEADLINE": timedelta(seconds=3)}
