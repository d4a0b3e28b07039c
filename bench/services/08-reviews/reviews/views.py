import json
import uuid

from django import forms
from django.core.cache import cache
from django.db import transaction
from django.db.models import Avg, Count
from django.http import JsonResponse
from django.urls import path
from django.views.decorators.http import require_GET, require_POST

from .models import AuditEntry, Review


class ReviewForm(forms.Form):
    submission = forms.CharField(max_length=100)
    stars = forms.IntegerField(min_value=1, max_value=5)


def rating_of(product):
    """Return the product's rating, which may be up to ten seconds old."""
    rating = cache.get(f"rating:{product}")
    if rating is None:
        rating = Review.objects.filter(product=product).aggregate(average=Avg("stars"), count=Count("id"))
        cache.set(f"rating:{product}", rating, 10)
    return rating


@require_POST
def login(request):
    return JsonResponse({"author": request.session.setdefault("author", uuid.uuid4().hex)})


@require_POST
def submit(request, product):
    author = request.session.get("author")
    if not author:
        return JsonResponse({"error": "Please log in."}, status=401)
    try:
        form = ReviewForm(dict(json.loads(request.body)))
    except (TypeError, ValueError):
        return JsonResponse({"error": "Send a JSON object."}, status=400)
    if not form.is_valid():
        return JsonResponse(form.errors, status=400)
    with transaction.atomic():
        review, created = Review.objects.get_or_create(
            author=author,
            submission=form.cleaned_data["submission"],
            defaults={"product": product, "stars": form.cleaned_data["stars"]},
        )
        if created:
            AuditEntry.objects.create(review=review, action="submitted")
    return JsonResponse({"id": review.id, "rating": rating_of(product)}, status=201 if created else 200)


@require_GET
def rating(request, product):
    return JsonResponse(rating_of(product))


urlpatterns = [
    path("login", login),
    path("products/<slug:product>/reviews", submit),
    path("products/<slug:product>/rating", rating),
]
