//! The system of ../bench-peers.ts in three Rust simulators. `peers <name> <runs> <rounds>` prints the seconds that the runs took.
//! A leader sends a number to four followers, waits for all their answers, and begins the next round. Messages take 1 to 5 ms.

use std::borrow::Cow;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::{Checker, Expectation, Model, UniformChooser};

const FOLLOWERS: u8 = 4;
const FASTEST: Duration = Duration::from_millis(1);
const SLOWEST: Duration = Duration::from_millis(5);

fn address(node: u8) -> SocketAddr {
    SocketAddr::from(([10, 0, 0, node + 1], 1))
}

fn in_turmoil(seed: u64, rounds: u32) {
    use turmoil::net::UdpSocket;
    let any = SocketAddr::from(([0, 0, 0, 0], 1));
    let mut sim = turmoil::Builder::new().rng_seed(seed).min_message_latency(FASTEST).max_message_latency(SLOWEST).build();
    for node in 1..=FOLLOWERS {
        sim.host(address(node).ip(), move || async move {
            let (socket, mut bytes) = (UdpSocket::bind(any).await?, [0; 4]);
            loop {
                let (_, from) = socket.recv_from(&mut bytes).await?;
                socket.send_to(&bytes, from).await?;
            }
        });
    }
    sim.client(address(0).ip(), async move {
        let socket = UdpSocket::bind(any).await?;
        for round in 0..rounds {
            for node in 1..=FOLLOWERS {
                socket.send_to(&round.to_le_bytes(), address(node)).await?;
            }
            for _ in 0..FOLLOWERS {
                socket.recv_from(&mut [0; 4]).await?;
            }
        }
        Ok(())
    });
    sim.run().unwrap();
}

fn in_madsim(seed: u64, rounds: u32) {
    use madsim::net::Endpoint;
    let mut config = madsim::Config::default();
    config.net.send_latency = FASTEST..SLOWEST;
    let runtime = madsim::runtime::Runtime::with_seed_and_config(seed, config);
    for node in 1..=FOLLOWERS {
        runtime.create_node().ip(address(node).ip()).build().spawn(async move {
            let (endpoint, mut bytes) = (Endpoint::bind(address(node)).await.unwrap(), [0; 4]);
            loop {
                let (_, from) = endpoint.recv_from(0, &mut bytes).await.unwrap();
                endpoint.send_to(from, 0, &bytes).await.unwrap();
            }
        });
    }
    let leader = runtime.create_node().ip(address(0).ip()).build().spawn(async move {
        let endpoint = Endpoint::bind(address(0)).await.unwrap();
        madsim::time::sleep(SLOWEST).await;
        for round in 0..rounds {
            for node in 1..=FOLLOWERS {
                endpoint.send_to(address(node), 0, &round.to_le_bytes()).await.unwrap();
            }
            for _ in 0..FOLLOWERS {
                endpoint.recv_from(0, &mut [0; 4]).await.unwrap();
            }
        }
    });
    runtime.block_on(leader).unwrap();
}

#[derive(Clone)]
struct Server {
    rounds: u32,
}

fn broadcast(round: u32, out: &mut Out<Server>) {
    for node in 1..=FOLLOWERS {
        out.send(Id::from(usize::from(node)), round);
    }
}

impl Actor for Server {
    type Msg = u32;
    /// The answers that the leader has received.
    type State = u32;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> u32 {
        if id == Id::from(0) {
            broadcast(0, out);
        }
        0
    }

    fn on_msg(&self, id: Id, answers: &mut Cow<u32>, from: Id, round: u32, out: &mut Out<Self>) {
        if id != Id::from(0) {
            return out.send(from, round);
        }
        *answers.to_mut() += 1;
        if **answers % u32::from(FOLLOWERS) == 0 && round + 1 < self.rounds {
            broadcast(round + 1, out);
        }
    }
}

/// Stateright has no time: it draws the order of deliveries, and each delivery is one state.
fn in_stateright(runs: u64, rounds: u32) {
    let states = runs as usize * rounds as usize * usize::from(2 * FOLLOWERS);
    let checker = ActorModel::<Server>::new((), ())
        .actors((0..=FOLLOWERS).map(|_| Server { rounds }))
        .init_network(Network::new_unordered_nonduplicating([]))
        .property(Expectation::Always, "goes on", |_, _| true)
        .checker()
        .target_state_count(states)
        .spawn_simulation(0, UniformChooser)
        .join();
    assert!(checker.state_count() >= states);
}

fn main() {
    let args: Vec<String> = std::env::args().collect();
    let (runs, rounds) = (args[2].parse().unwrap(), args[3].parse().unwrap());
    let start = Instant::now();
    match args[1].as_str() {
        "turmoil" => (0..runs).for_each(|seed| in_turmoil(seed, rounds)),
        "madsim" => (0..runs).for_each(|seed| in_madsim(seed, rounds)),
        "stateright" => in_stateright(runs, rounds),
        other => panic!("expected turmoil, madsim or stateright, found {other}"),
    }
    println!("{}", start.elapsed().as_secs_f64());
}
