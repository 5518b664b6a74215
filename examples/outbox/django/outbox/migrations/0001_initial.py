import uuid

from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True

    operations = (
        migrations.CreateModel(
            name="OutboxRow",
            fields=[
                ("id", models.UUIDField(default=uuid.uuid4, primary_key=True, serialize=False)),
                ("job", models.TextField()),
                ("created_at", models.DateTimeField()),
                ("next_try_at", models.DateTimeField(db_index=True, null=True)),
                ("last_error", models.TextField(blank=True)),
            ],
            options={"db_table": "outbox"},
        ),
    )
