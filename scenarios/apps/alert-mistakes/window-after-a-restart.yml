# After https://github.com/Tr3kkR/Yuzu/issues/2856
groups:
  - name: shop
    rules:
      - alert: FewOrders
        expr: increase(shop_requests_total{code="200"}[10m]) < 50
      - alert: FewOrdersCorrected
        expr: increase(shop_requests_total{code="200"}[10m]) < 50 and on (instance) count_over_time(up[10m]) >= 36
