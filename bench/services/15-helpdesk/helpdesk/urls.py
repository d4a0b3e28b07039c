from django.urls import path

from tickets import views

urlpatterns = [
    path("health", views.health),
    path("tickets", views.open_ticket),
    path("tickets/<int:pk>/comments", views.comment),
    path("tickets/<int:pk>/time", views.log_time),
]
