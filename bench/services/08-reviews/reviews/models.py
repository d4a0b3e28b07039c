from django.db import models


class Review(models.Model):
    submission = models.CharField(max_length=100)
    author = models.CharField(max_length=32)
    product = models.SlugField()
    stars = models.PositiveSmallIntegerField()

    class Meta:
        unique_together = [("author", "submission")]


class AuditEntry(models.Model):
    review = models.ForeignKey(Review, on_delete=models.PROTECT)
    action = models.CharField(max_length=20)
    at = models.DateTimeField(auto_now_add=True)
