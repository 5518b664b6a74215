# A workflow that runs on request, and waits for a person's approval.
schedules:
  deploy-shop:
    params:
      version: { pattern: '\d+\.\d+\.\d+', description: 'The release to deploy, such as 2.4.1' }
      replicas: { type: integer, default: 3, description: How many servers to run }
    job:
      queue: operations
      jobs:
        build:
          script: |
            sleep 2
            echo "{\"image\": \"shop:$SYNOD_PARAM_VERSION\"}" | tee "$SYNOD_RESULT"
        staging:
          needs: [build]
          script: |
            sleep 1
            echo "Version $SYNOD_PARAM_VERSION passed 48 checks on staging"
        approve:
          needs: [staging]
          wait: { prompt: Staging is healthy. Deploy to production?, timeout: 30d }
        production:
          needs: [approve]
          script: |
            for percent in 10 50 100; do
              sleep 1
              echo "[progress $percent%] moving traffic to $SYNOD_PARAM_REPLICAS new servers"
            done
