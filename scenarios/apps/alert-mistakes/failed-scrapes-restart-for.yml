# After https://github.com/cloudflare/pint/issues/966
groups:
  - name: shop
    rules:
      - alert: StoreUnreachable
        expr: shop_store_reachable == 0
        for: 5m
      - alert: StoreUnreachableCorrected
        expr: last_over_time(shop_store_reachable[2m]) == 0
        for: 5m
