# After https://github.com/JiRaska/open-bank-oss/issues/6054
groups:
  - name: shop
    rules:
      - alert: ExportsFail
        expr: rate(shop_exports_total{result="failed"}[5m]) > 0
        for: 10m
      - alert: ExportsFailCorrected
        expr: increase(shop_exports_total{result="failed"}[35m]) > 0
        for: 10m
