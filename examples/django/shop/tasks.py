import synod

from shop.models import Order

UNIT_PRICES = {"EUR": 4, "USD": 5}


@synod.task(queue="receipts")
def write_receipt(order_id: int) -> None:
    order = Order.objects.get(pk=order_id)
    # An order in another currency raises KeyError here, which shows how errors reach Sentry.
    total = order.quantity * UNIT_PRICES[order.currency]
    order.receipt = f"{order.quantity} x {order.product}: {total} {order.currency}"
    order.save(update_fields=["receipt"])
