from django.apps import AppConfig

from shop import monitoring


class ShopConfig(AppConfig):
    name = "shop"

    def ready(self):
        # This runs in the web server, and in each of the worker's processes.
        monitoring.report_errors()
        monitoring.record_traces()
