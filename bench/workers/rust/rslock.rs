//! rslock's LockManager on independent Redis.
use rslock::LockManager;
use std::{env, error::Error, io, time::Duration};

/// Prints a line of the program protocol, and waits for the order to go on. False at the end of the input.
fn say(word: &str, key: &str) -> bool {
    println!("{word} {key}");
    io::stdin().lines().next().is_some()
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let key = env::var("LOCK_KEY")?;
    let lease = Duration::from_millis(env::var("LOCK_TTL_MS")?.parse()?);
    let locks = LockManager::new(env::var("REDIS_URLS")?.split(',').collect());
    while say("try", &key) {
        match locks.lock(key.as_bytes(), lease).await {
            Ok(lock) if say("enter", &key) => locks.unlock(&lock).await,
            Ok(_) => break,
            Err(error) => println!("refused {key} {error}"),
        }
    }
    Ok(())
}
