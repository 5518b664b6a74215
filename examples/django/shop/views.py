from django.db import transaction
from django.forms import modelform_factory
from django.http import JsonResponse
from django.shortcuts import get_object_or_404
from django.views.decorators.http import require_GET, require_POST

from shop.models import Order
from shop.tasks import write_receipt

STOCK = 10

OrderForm = modelform_factory(Order, fields=["product", "quantity", "currency"])


class OutOfStock(Exception):
    pass


def check_stock(order):
    if order.quantity > STOCK:
        raise OutOfStock


@require_POST
def place_order(request):
    form = OrderForm(request.POST)
    if not form.is_valid():
        return JsonResponse({"errors": form.errors}, status=400)
    try:
        with transaction.atomic():
            order = form.save()
            write_receipt.delay_on_commit(order.pk)
            # If this raises, there is neither an order nor a job.
            check_stock(order)
    except OutOfStock:
        return JsonResponse({"errors": {"quantity": ["out of stock"]}}, status=409)
    return JsonResponse({"id": order.pk}, status=201)


@require_GET
def show_order(request, order_id):
    order = get_object_or_404(Order, pk=order_id)
    return JsonResponse({"id": order.pk, "receipt": order.receipt})
