import os

bind = f"127.0.0.1:{os.environ.get('PORT', '8000')}"
workers = 2
timeout = 10  # Ends a request that waits for a silent database.
