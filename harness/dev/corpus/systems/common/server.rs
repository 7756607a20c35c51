//! A server with a thread for each connection. client.ts describes the protocol.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};

pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

pub trait Engine: Sync {
    /// Returns once the value is durable.
    fn put(&self, key: &str, value: &str) -> Result<()>;
    fn scan(&self) -> Result<Vec<String>>;
}

fn handle(engine: &impl Engine, line: &str) -> Result<String> {
    let mut fields = vec!["ok".to_string()];
    match line.splitn(3, ' ').collect::<Vec<_>>()[..] {
        ["put", key, value] => engine.put(key, value)?,
        ["scan"] => fields.extend(engine.scan()?),
        _ => return Err("unknown request".into()),
    }
    Ok(fields.join("\t"))
}

fn serve_connection(engine: &impl Engine, mut stream: &TcpStream) -> std::io::Result<()> {
    let mut reader = BufReader::new(stream);
    loop {
        let mut line = String::new();
        reader.read_line(&mut line)?;
        // A broken connection can leave part of a request.
        let Some(request) = line.strip_suffix('\n') else { return Ok(()) };
        let response = handle(engine, request).unwrap_or_else(|error| format!("error: {error}"));
        stream.write_all((response + "\n").as_bytes())?;
    }
}

pub fn serve(engine: &impl Engine) -> Result<()> {
    let listener = TcpListener::bind("0.0.0.0:7000")?;
    std::thread::scope(|scope| {
        for stream in listener.incoming().flatten() {
            scope.spawn(move || serve_connection(engine, &stream));
        }
    });
    Ok(())
}
