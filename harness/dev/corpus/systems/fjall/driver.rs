//! The driver of fjall, which writes each value in a batch that is synced.

mod server;

use fjall::{Database, Keyspace, KeyspaceCreateOptions, PersistMode};
use server::{Engine, Result};

struct Store {
    db: Database,
    pairs: Keyspace,
}

impl Engine for Store {
    fn put(&self, key: &str, value: &str) -> Result<()> {
        let mut batch = self.db.batch().durability(Some(PersistMode::SyncAll));
        batch.insert(&self.pairs, key, value);
        let result = batch.commit();
        // fjall accepts no more writes until it is opened again.
        if let Err(error @ fjall::Error::Poisoned) = &result {
            eprintln!("fatal: {error}");
            std::process::exit(1);
        }
        Ok(result?)
    }

    fn scan(&self) -> Result<Vec<String>> {
        self.pairs.iter().map(|pair| Ok(String::from_utf8_lossy(&pair.value()?).into())).collect()
    }
}

fn main() -> Result<()> {
    let db = Database::builder("/data/db").open()?;
    let pairs = db.keyspace("pairs", KeyspaceCreateOptions::default)?;
    server::serve(&Store { db, pairs })
}
