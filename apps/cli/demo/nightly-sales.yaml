# A nightly workflow with parameters. Every sixth night, an order without a price makes `transform` fail.
schedules:
  nightly-sales:
    cron: 30 2 * * *
    timeZone: Europe/Berlin
    overlap: allowAll
    params:
      region: { enum: [eu, us, apac], default: eu, description: Whose sales to load }
      skipInvalid: { type: boolean, default: false, description: Leave out orders that have no price }
    job:
      queue: warehouse
      jobs:
        extract-orders:
          script: |
            rows=$((800 + $(echo "$SYNOD_DATE $SYNOD_PARAM_REGION" | cksum | cut -d ' ' -f 1) % 3200))
            echo "Reading the orders of $SYNOD_DATE in $SYNOD_PARAM_REGION"
            for page in 1 2 3 4; do
              sleep "0.$((rows / 500))"
              echo "[progress $((page * 25))%] page $page of 4"
            done
            echo "{\"rows\": $rows}" > "$SYNOD_RESULT"
        fetch-rates:
          retries: 2
          retry: { initial: 2s }
          script: |
            sleep 0.6
            case "$SYNOD_DATE, attempt $SYNOD_ATTEMPT" in
              *[158]", attempt 1")
                echo "The exchange rate service answered 503 Service Unavailable" >&2
                exit 75
                ;;
            esac
            echo '{"EUR": 1, "USD": 0.92, "GBP": 1.17}' | tee "$SYNOD_RESULT"
        transform:
          needs: [extract-orders, fetch-rates]
          files: [transform.mjs]
          exec: [node, transform.mjs]
        load:
          forEach: transform.tables
          script: |
            echo "Replacing partition $SYNOD_DATE of $SYNOD_ITEM"
            sleep 1
        check-totals:
          needs: [transform]
          script: |
            sleep 0.5
            echo "The totals match the payments of $SYNOD_DATE"
        send-report:
          needs: [load, check-totals]
          handler: send-email
          payload: { template: daily-sales, to: finance@example.org }

  # Waits for the sales of the same day. After a failed night, the forecast is stuck until its wait times out.
  # To forecast without that night, mark the wait as succeeded.
  sales-forecast:
    cron: 0 6 * * *
    timeZone: Europe/Berlin
    overlap: allowAll
    job:
      queue: warehouse
      jobs:
        sales:
          wait: { schedule: nightly-sales, timeout: 10m }
        forecast:
          needs: [sales]
          exec: echo "Forecasting the week after $SYNOD_DATE"
