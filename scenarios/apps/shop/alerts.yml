groups:
  - name: shop
    rules:
      - record: shop:errors:ratio1m
        expr: (sum(rate(shop_requests_total{code=~"5.."}[1m])) or vector(0)) / sum(rate(shop_requests_total[1m]))
      - alert: HighErrorRate
        expr: shop:errors:ratio1m > 0.05
        for: 2m
        labels: { severity: page }
        annotations: { summary: "{{ $value | humanizePercentage }} of requests fail" }
      - alert: ShopDown
        expr: up{job="api"} == 0
        for: 2m
        labels: { severity: page }
