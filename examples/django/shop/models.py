from django.db import models


class Order(models.Model):
    product = models.CharField(max_length=100)
    quantity = models.PositiveIntegerField()
    currency = models.CharField(max_length=3)
    receipt = models.TextField(blank=True)
