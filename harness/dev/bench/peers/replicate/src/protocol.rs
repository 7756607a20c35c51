//! One fixed leader, four followers, and four clients with 15 writes each. Handlers take a message, and push what they send into `out`.

pub const FOLLOWERS: usize = 4;
pub const CLIENTS: usize = 4;
pub const WRITES_EACH: u32 = 15;
pub const HEARTBEAT_MS: u64 = 50;
pub const TRY_MS: u64 = 300;
pub const SPAN_MS: u64 = 10_000;

#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Msg {
    Write { serial: u32, value: u32 },
    Done { serial: u32 },
    Beat { commit: u32 },
    Append { index: u32, entries: Vec<(u32, u32, u32)> }, // An entry is its client, serial number and value.
    Ack { length: u32, beat: bool },
}

impl Msg {
    pub fn encode(&self) -> Vec<u8> {
        let mut b = Vec::with_capacity(16);
        let n = |x: u32, b: &mut Vec<u8>| b.extend_from_slice(&x.to_le_bytes());
        match self {
            Msg::Write { serial, value } => {
                b.push(0);
                n(*serial, &mut b);
                n(*value, &mut b)
            }
            Msg::Done { serial } => {
                b.push(1);
                n(*serial, &mut b)
            }
            Msg::Beat { commit } => {
                b.push(2);
                n(*commit, &mut b)
            }
            Msg::Append { index, entries } => {
                b.push(3);
                n(*index, &mut b);
                for (c, s, v) in entries {
                    n(*c, &mut b);
                    n(*s, &mut b);
                    n(*v, &mut b)
                }
            }
            Msg::Ack { length, beat } => {
                b.push(4);
                n(*length, &mut b);
                b.push(*beat as u8)
            }
        }
        b
    }
    pub fn decode(b: &[u8]) -> Msg {
        let n = |i: usize| u32::from_le_bytes(b[i..i + 4].try_into().unwrap());
        match b[0] {
            0 => Msg::Write { serial: n(1), value: n(5) },
            1 => Msg::Done { serial: n(1) },
            2 => Msg::Beat { commit: n(1) },
            3 => Msg::Append {
                index: n(1),
                entries: (0..(b.len() - 5) / 12).map(|i| (n(5 + 12 * i), n(9 + 12 * i), n(13 + 12 * i))).collect(),
            },
            _ => Msg::Ack { length: n(1), beat: b[5] != 0 },
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Who {
    Leader,
    Follower(usize),
    Client(usize),
}
pub type Out = Vec<(Who, Msg)>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub struct Leader {
    pub log: Vec<(u32, u32, u32)>,
    pub lengths: [u32; FOLLOWERS],
    pub commit: u32,
}

impl Leader {
    pub fn beat(&self, out: &mut Out) {
        for f in 0..FOLLOWERS {
            out.push((Who::Follower(f), Msg::Beat { commit: self.commit }))
        }
    }
    pub fn on(&mut self, from: Who, msg: Msg, out: &mut Out) {
        match (from, msg) {
            (Who::Client(c), Msg::Write { serial, value }) => {
                if let Some(at) = self.log.iter().rposition(|e| e.0 == c as u32 && e.1 == serial) {
                    if (at as u32) < self.commit {
                        out.push((from, Msg::Done { serial }))
                    }
                    return;
                }
                self.log.push((c as u32, serial, value));
                let index = self.log.len() as u32 - 1;
                for f in 0..FOLLOWERS {
                    out.push((Who::Follower(f), Msg::Append { index, entries: vec![(c as u32, serial, value)] }))
                }
            }
            (Who::Follower(f), Msg::Ack { length, beat }) => {
                self.lengths[f] = length;
                if beat && length < self.log.len() as u32 {
                    out.push((from, Msg::Append { index: length, entries: self.log[length as usize..].to_vec() }));
                }
                let mut sorted = self.lengths;
                sorted.sort_unstable();
                let safe = sorted[FOLLOWERS - 2]; // Two followers and the leader are three of five.
                while self.commit < safe {
                    let (c, serial, _) = self.log[self.commit as usize];
                    out.push((Who::Client(c as usize), Msg::Done { serial }));
                    self.commit += 1;
                }
            }
            _ => {}
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub struct Follower {
    pub log: Vec<(u32, u32, u32)>,
    pub commit: u32,
}

impl Follower {
    pub fn on(&mut self, msg: Msg, out: &mut Out) {
        match msg {
            Msg::Beat { commit } => {
                self.commit = self.commit.max(commit);
                out.push((Who::Leader, Msg::Ack { length: self.log.len() as u32, beat: true }));
            }
            Msg::Append { index, entries } => {
                let have = self.log.len() as u32;
                if index <= have {
                    self.log.extend(entries.into_iter().skip((have - index) as usize))
                }
                out.push((Who::Leader, Msg::Ack { length: self.log.len() as u32, beat: false }));
            }
            _ => {}
        }
    }
}

/// Draws the times of writes and of faults, with splitmix64.
pub struct Chance(pub u64);
impl Chance {
    pub fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e3779b97f4a7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58476d1ce4e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d049bb133111eb);
        z ^ (z >> 31)
    }
    pub fn between(&mut self, from: u64, to: u64) -> u64 {
        from + self.next() % (to - from + 1)
    }
    /// When a client writes, in ms.
    pub fn moments(&mut self) -> Vec<u64> {
        let mut at: Vec<u64> = (0..WRITES_EACH).map(|_| self.between(0, SPAN_MS)).collect();
        at.sort_unstable();
        at
    }
}
