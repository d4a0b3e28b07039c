"""A Django service that follows Sentinel, and puts a job into a queue for each request."""
import os

from django.conf import settings
from django.core.servers.basehttp import run
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path

addresses = [address.split(":") for address in os.environ["REDIS_SENTINELS"].split(",")]
settings.configure(
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    LOGGING_CONFIG=None,
    RQ_QUEUES={
        "default": {
            "SENTINELS": [(host, int(port)) for host, port in addresses],
            "MASTER_NAME": os.environ["REDIS_SENTINEL_NAME"],
            "DB": 0,
            "SOCKET_TIMEOUT": 0.5,
        }
    },
)

# It reads the settings when it is imported.
import django_rq


def create_export(_request):
    django_rq.enqueue("exports.create")
    return HttpResponse(status=202)


urlpatterns = [path("exports", create_export)]
run("127.0.0.1", int(os.environ["PORT"]), get_wsgi_application(), threading=True)
