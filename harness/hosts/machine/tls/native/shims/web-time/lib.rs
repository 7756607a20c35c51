//! Lets rustls compile. Nothing reads this clock, because client.rs has its own `TimeProvider`.

pub use std::time::SystemTime;
