use antithesis_sdk::prelude::*;
use serde_json::json;

fn main() {
    antithesis_init();
    let stock: i32 = std::env::var("STOCK").unwrap().parse().unwrap();
    assert_sometimes!(stock == 0, "the stock runs out", &json!({}));
    assert_always!(stock >= 0, "the stock is never negative", &json!({ "stock": stock }));
    if stock > 100 {
        assert_reachable!("the store is full", &json!({}));
    }
    std::thread::sleep(std::time::Duration::from_secs(3600));
}
