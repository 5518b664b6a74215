"""The module that each process of `manage.py synod_worker` imports. The worker runs the handlers among its globals."""

import django

django.setup()

from synod.django._handlers import project_handlers  # noqa: E402

globals().update({f"handler {index}": handler for index, handler in enumerate(project_handlers())})
