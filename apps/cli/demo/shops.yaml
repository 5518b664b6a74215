# The handlers of these jobs run inside `synod dev --demo`, as the worker shop-app.
schedules:
  # An array. A few of its tasks succeed only when they are retried.
  resize-photos:
    every: 5m
    job:
      queue: media
      array: 300
      retries: 1
      retry: { initial: 10s }
      handler: resize-photo
      payload: { album: catalogue, widths: [160, 640, 1280] }

  # Three shops of different sizes share a fair queue.
  newsletters:
    every: 2m
    job:
      queue: emails
      jobs:
        megastore:
          array: 160
          limitKey: megastore
          handler: send-email
          payload: { template: weekly-offers, to: customers@megastore.example }
        bookshop:
          array: 80
          limitKey: bookshop
          handler: send-email
          payload: { template: new-titles, to: readers@bookshop.example }
        bakery:
          array: 30
          limitKey: bakery
          handler: send-email
          payload: { template: weekend-menu, to: regulars@bakery.example }
