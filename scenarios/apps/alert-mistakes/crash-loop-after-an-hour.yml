# After https://github.com/kubernetes-sigs/kubernetes-mixin/pull/196
groups:
  - name: shop
    rules:
      - alert: CrashLooping
        expr: changes(shop_start_time_seconds[8m]) > 0
        for: 1h
      - alert: CrashLoopingCorrected
        expr: changes(shop_start_time_seconds[8m]) > 0
        for: 15m
