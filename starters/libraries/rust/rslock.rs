//! Takes and releases rslock's Redlock.
//! Change the calls and their options to those of your own code.
use rslock::LockManager;
use std::{env, error::Error, io, time::Duration};

/// Tells redlock-chaos of a step, and waits for its order to go on. False at the end of the input.
fn say(word: &str, key: &str) -> bool {
    println!("{word} {key}");
    io::stdin().lines().next().is_some()
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let key = env::var("LOCK_KEY")?;
    let lease = Duration::from_millis(env::var("LOCK_TTL_MS")?.parse()?);
    let urls = env::var("REDIS_URLS").or_else(|_| env::var("REDIS_URL"))?;
    let locks = LockManager::new(urls.split(',').collect());
    while say("try", &key) {
        match locks.lock(key.as_bytes(), lease).await {
            Ok(lock) if say("enter", &key) => locks.unlock(&lock).await,
            Ok(_) => break,
            Err(error) => println!("refused {key} {error}"),
        }
    }
    Ok(())
}
