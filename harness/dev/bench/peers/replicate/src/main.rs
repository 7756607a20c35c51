//! The system of ../../../replicate.ts in madsim. `replicate <runs>` prints the seconds that the runs took, and their messages.

mod protocol;
use madsim::net::{Endpoint, NetSim};
use madsim::runtime::{Handle, Runtime};
use madsim::time::{Duration, sleep_until, timeout};
use madsim::{Config, task};
use protocol::*;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Instant;

fn ms(n: u64) -> Duration {
    Duration::from_millis(n)
}

fn config(loss: f64) -> Config {
    let mut c = Config::default();
    c.net.packet_loss_rate = loss;
    c.net.send_latency = ms(1)..ms(5);
    c
}

fn address(who: Who) -> SocketAddr {
    let last = match who {
        Who::Leader => 1,
        Who::Follower(f) => 10 + f,
        Who::Client(c) => 20 + c,
    };
    SocketAddr::new(IpAddr::from([10, 0, 0, last as u8]), 1)
}
fn who(at: SocketAddr) -> Who {
    let IpAddr::V4(ip) = at.ip() else { unreachable!() };
    match ip.octets()[3] as usize {
        1 => Who::Leader,
        n @ 10..20 => Who::Follower(n - 10),
        n => Who::Client(n - 20),
    }
}
async fn post(net: &Endpoint, out: Out, sent: &AtomicU64) {
    for (to, msg) in out {
        sent.fetch_add(1, Relaxed);
        net.send_to(address(to), 1, &msg.encode()).await.unwrap();
    }
}

async fn follower(me: usize, sent: Arc<AtomicU64>) {
    let net = Endpoint::bind(address(Who::Follower(me))).await.unwrap();
    let (mut state, mut buffer) = (Follower::default(), [0u8; 2048]);
    loop {
        let (n, _) = net.recv_from(1, &mut buffer).await.unwrap();
        let mut out = Out::new();
        state.on(Msg::decode(&buffer[..n]), &mut out);
        post(&net, out, &sent).await;
    }
}

async fn leader(sent: Arc<AtomicU64>, committed: Arc<AtomicU32>) {
    let net = Arc::new(Endpoint::bind(address(Who::Leader)).await.unwrap());
    let state = Arc::new(Mutex::new(Leader::default()));
    let (net2, state2, sent2) = (net.clone(), state.clone(), sent.clone());
    task::spawn(async move {
        let mut beat = madsim::time::interval(ms(HEARTBEAT_MS));
        loop {
            beat.tick().await;
            let mut out = Out::new();
            state2.lock().unwrap().beat(&mut out);
            post(&net2, out, &sent2).await;
        }
    });
    let mut buffer = [0u8; 2048];
    loop {
        let (n, from) = net.recv_from(1, &mut buffer).await.unwrap();
        let mut out = Out::new();
        {
            let mut state = state.lock().unwrap();
            state.on(who(from), Msg::decode(&buffer[..n]), &mut out);
            committed.store(state.commit, Relaxed);
        }
        post(&net, out, &sent).await;
    }
}

async fn client(me: usize, moments: Vec<u64>, sent: Arc<AtomicU64>) {
    let net = Endpoint::bind(address(Who::Client(me))).await.unwrap();
    let start = madsim::time::Instant::now();
    let mut buffer = [0u8; 64];
    for (serial, at) in moments.into_iter().enumerate() {
        let serial = serial as u32;
        sleep_until(start + ms(at)).await;
        'tries: loop {
            post(&net, vec![(Who::Leader, Msg::Write { serial, value: serial })], &sent).await;
            let until = madsim::time::Instant::now() + ms(TRY_MS);
            loop {
                let left = until.saturating_duration_since(madsim::time::Instant::now());
                match timeout(left, net.recv_from(1, &mut buffer)).await {
                    Ok(got) => {
                        if Msg::decode(&buffer[..got.unwrap().0]) == (Msg::Done { serial }) {
                            break 'tries;
                        }
                    }
                    Err(_) => break,
                }
            }
        }
    }
}

fn replicate(seed: u64) -> (u64, u32) {
    let runtime = Runtime::with_seed_and_config(seed, config(0.01));
    let sent = Arc::new(AtomicU64::new(0));
    let committed = Arc::new(AtomicU32::new(0));
    let (sent2, committed2) = (sent.clone(), committed.clone());
    runtime.block_on(async move {
        let (sent, committed) = (sent2, committed2);
        let handle = Handle::current();
        let mut chance = Chance(seed);
        let followers: Vec<_> = (0..FOLLOWERS)
            .map(|f| {
                let sent = sent.clone();
                handle.create_node().ip(address(Who::Follower(f)).ip()).init(move || follower(f, sent.clone())).build()
            })
            .collect();
        let s = sent.clone();
        let _leader =
            handle.create_node().ip(address(Who::Leader).ip()).init(move || leader(s.clone(), committed.clone())).build();
        let clients: Vec<_> = (0..CLIENTS)
            .map(|c| {
                let node = handle.create_node().ip(address(Who::Client(c)).ip()).build();
                node.spawn(client(c, chance.moments(), sent.clone()))
            })
            .collect();
        let start = madsim::time::Instant::now();
        let cut = chance.between(1_000, 3_000);
        let mended = cut + chance.between(1_000, 2_000);
        let crash = chance.between(4_000, 6_000);
        let back = crash + chance.between(200, 1_000);
        let net = NetSim::current();
        sleep_until(start + ms(cut)).await;
        net.clog_node(followers[0].id());
        sleep_until(start + ms(mended)).await;
        net.unclog_node(followers[0].id());
        sleep_until(start + ms(crash)).await;
        handle.kill(followers[1].id());
        sleep_until(start + ms(back)).await;
        handle.restart(followers[1].id());
        for one in clients {
            one.await.unwrap();
        }
        sleep_until(start + ms(SPAN_MS)).await;
    });
    (sent.load(Relaxed), committed.load(Relaxed))
}

fn main() {
    let runs: u64 = std::env::args().nth(1).unwrap().parse().unwrap();
    let start = Instant::now();
    let mut messages = 0;
    for seed in 1..=runs {
        let (sent, committed) = replicate(seed);
        assert_eq!(committed, CLIENTS as u32 * WRITES_EACH);
        messages += sent;
    }
    println!("{} {messages}", start.elapsed().as_secs_f64());
}
