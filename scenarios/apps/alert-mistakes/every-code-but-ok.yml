# After https://github.com/etcd-io/etcd/issues/13147
groups:
  - name: shop
    rules:
      - alert: FailedRequests
        expr: sum(rate(shop_requests_total{code!="200"}[2m])) / sum(rate(shop_requests_total[2m])) > 0.05
        for: 2m
      - alert: FailedRequestsCorrected
        expr: sum(rate(shop_requests_total{code=~"5.."}[2m])) / sum(rate(shop_requests_total[2m])) > 0.05
        for: 2m
