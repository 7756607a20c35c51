route:
  receiver: on-call
  group_by: [alertname]
  group_wait: 30s
receivers:
  - name: on-call
    webhook_configs: [{ url: "https://pager.example/hook" }]
inhibit_rules:
  - source_matchers: [alertname = ShopDown]
    target_matchers: [alertname = HighErrorRate]
