import os

wsgi_app = "django.core.wsgi:get_wsgi_application()"
raw_env = ["DJANGO_SETTINGS_MODULE=settings"]
bind = f"127.0.0.1:{os.environ['PORT']}"
workers = 3
preload_app = True
# A worker that waits this long for a backend is replaced.
timeout = 8
