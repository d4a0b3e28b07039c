title: Patroni 4.1.5
kind: a leader, shown by its log
install: python3 -m venv env && env/bin/pip install 'patroni[etcd3]==4.1.5' 'psycopg[binary]==3.3.11'
run: --on etcd --env CONFIG=@patroni.yml -- ./start.sh
