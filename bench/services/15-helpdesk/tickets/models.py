from django.db import models


class Ticket(models.Model):
    subject = models.CharField(max_length=200)
    agent = models.CharField(max_length=40, blank=True, db_index=True)
    minutes_spent = models.PositiveIntegerField(default=0)
    created_at = models.DateTimeField(auto_now_add=True)


class Comment(models.Model):
    ticket = models.ForeignKey(Ticket, on_delete=models.CASCADE)
    body = models.TextField()


class AuditEvent(models.Model):
    ticket = models.ForeignKey(Ticket, on_delete=models.CASCADE)
    action = models.CharField(max_length=40)
    at = models.DateTimeField(auto_now_add=True)
