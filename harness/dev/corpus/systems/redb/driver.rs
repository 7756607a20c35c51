//! The driver of redb, with a transaction for each request.

mod server;

use redb::{Database, ReadableTable, TableDefinition};
use server::{Engine, Result};

const PAIRS: TableDefinition<&str, &str> = TableDefinition::new("pairs");

impl Engine for Database {
    fn put(&self, key: &str, value: &str) -> Result<()> {
        let transaction = self.begin_write()?;
        transaction.open_table(PAIRS)?.insert(key, value)?;
        Ok(transaction.commit()?)
    }

    fn scan(&self) -> Result<Vec<String>> {
        let table = self.begin_read()?.open_table(PAIRS)?;
        let pairs = table.iter()?;
        pairs.map(|pair| Ok(pair?.1.value().to_string())).collect()
    }
}

fn main() -> Result<()> {
    let db = Database::create("/data/db")?;
    let transaction = db.begin_write()?;
    transaction.open_table(PAIRS)?;
    transaction.commit()?;
    server::serve(&db)
}
