import os
from urllib.request import urlopen

from django.conf import settings

settings.configure(
    SECRET_KEY="bench",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]}},
)

from django.core.cache import cache
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path


def book(request, seat):
    request.session["seat"] = seat
    with cache.lock(f"seat:{seat}", timeout=None if "MISTAKE" in os.environ else 5):
        urlopen(f"{os.environ['WORK_URL']}/{seat}")
    return HttpResponse("booked")


urlpatterns = [path("seats/<seat>", book)]
application = get_wsgi_application()
