import json
import time
from functools import wraps

from django.db import transaction
from django.db.models import F
from django.http import JsonResponse
from django.shortcuts import get_object_or_404
from django.views.decorators.http import require_POST
from redis import RedisError

from . import kv
from .models import AuditEvent, Comment, Ticket

REQUESTS_PER_MINUTE = 20_000


def throttled(view):
    @wraps(view)
    def wrapper(request, **kwargs):
        key = f"throttle:{request.META['REMOTE_ADDR']}:{int(time.time() // 60)}"
        try:
            count, _ = kv.client.pipeline().incr(key).expire(key, 120).execute()
        except RedisError:
            kv.reset()
            count = 0
        if count > REQUESTS_PER_MINUTE:
            return JsonResponse({"error": "too many requests"}, status=429)
        return view(request, **kwargs)

    return wrapper


def health(request):
    return JsonResponse({"ok": True})


@require_POST
@throttled
@transaction.atomic
def open_ticket(request):
    ticket = Ticket.objects.create(subject=json.loads(request.body)["subject"])
    AuditEvent.objects.create(ticket=ticket, action="opened")
    return JsonResponse({"id": ticket.pk}, status=201)


@require_POST
@throttled
@transaction.atomic
def comment(request, pk):
    ticket = get_object_or_404(Ticket, pk=pk)
    row = Comment.objects.create(ticket=ticket, body=json.loads(request.body)["body"])
    AuditEvent.objects.create(ticket=ticket, action="commented")
    return JsonResponse({"id": row.pk}, status=201)


@require_POST
@throttled
@transaction.atomic
def log_time(request, pk):
    ticket = get_object_or_404(Ticket, pk=pk)
    minutes = int(json.loads(request.body)["minutes"])
    Ticket.objects.filter(pk=pk).update(minutes_spent=F("minutes_spent") + minutes)
    AuditEvent.objects.create(ticket=ticket, action="time logged")
    return JsonResponse({"ok": True})
