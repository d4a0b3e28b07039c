/**
 * The programs whose logs `check` understands without options. log-source.ts explains the fields,
 * and wording/template.ts the templates. Each message is taken from the file that `origin` names,
 * in its present or an earlier version.
 */
import type { LogSource } from './log-source.ts';

/** The templates of one message in the formats of Sidekiq 5, Sidekiq 6 and 7, and Sidekiq 8. */
const sidekiq = (word: string): string[] => [
  `{pid} TID-{tid} {class} JID-{key} {*}INFO: ${word}`,
  `jid={key} {*}INFO: ${word}`,
  `jid={key} {*}class={*}: ${word}{$}`,
];

export const KNOWN_SOURCES: readonly LogSource[] = [
  {
    name: 'client-go',
    kind: 'leader',
    origin: 'kubernetes/client-go tools/leaderelection/leaderelection.go',
    enter: [
      'acquired lease" {*}lock="{key}"',
      'successfully acquired lease {key}',
      'successfully acquired lease',
    ],
    holds: [
      'renewed lease" {*}lock="{key}"',
      'successfully renewed lease {key}',
      'successfully renewed lease',
    ],
    exit: [
      'failed to renew lease" {*}lock="{key}"',
      'failed to renew lease {key}',
      'failed to renew lease',
    ],
    exitIfHeld: ['leaderelection lost'],
    outside: [
      'acquire leader lease..." {*}lock="{key}"',
      'attempting to acquire leader lease {key}',
      'failed to acquire lease" {*}lock="{key}"',
      'failed to acquire lease {key}',
    ],
    // These lines are about Kubernetes events, which are recorded later, and which any pod may
    // print.
    ignore: ['LeaderElection{*} became leader', 'LeaderElection{*} stopped leading'],
  },
  {
    name: 'Patroni',
    kind: 'leader',
    origin: 'patroni/patroni patroni/ha.py',
    enter: [
      'promoted self to leader by acquiring session lock',
      'acquired session lock as a leader',
      'initialized a new cluster',
    ],
    holds: [
      'I am ({who}), the leader with the lock',
      'I am ({who}) the leader with the lock',
      'I am the leader with the lock',
      'promoted self to leader because I had the session lock',
      'updated leader lock during promote',
      'continue to run as a leader because failsafe mode',
    ],
    exit: ['demoting self because I do not have the lock'],
    exitIfHeld: ['demoting self', 'demoted self', 'Leader key released'],
    outside: [
      'I am ({who}), a secondary',
      'I am a secondary ({who})',
      'I am a secondary and',
      'starting as a secondary',
    ],
    ignore: ['Lock owner: {*}; I am {who}'],
  },
  {
    name: 'Vault',
    kind: 'leader',
    origin: 'hashicorp/vault vault/ha.go',
    enter: ['acquired lock, enabling active operation'],
    exit: [
      'leadership lost, stopping active operation',
      'stepping down from active operation to standby',
    ],
    exitIfHeld: ['pre-seal teardown starting'],
    outside: ['entering standby mode', 'post-unseal setup failed'],
    ignore: ['unlocking HA lock failed'],
  },
  {
    name: 'Consul',
    kind: 'leader',
    origin: 'hashicorp/consul agent/consul/leader.go',
    enter: ['cluster leadership acquired'],
    exit: ['cluster leadership lost'],
  },
  {
    name: 'Kafka',
    kind: 'leader',
    origin:
      'apache/kafka core/src/main/scala/kafka/controller/{KafkaController,ControllerEventManager}.scala',
    enter: ['{who} successfully elected as the controller'],
    holds: [
      'Broker {who} is ready to serve as the new controller',
      '[Controller id={who}] Ready to serve as the new controller',
      '[Controller id={who}] Processing automatic preferred replica leader election',
    ],
    exitIfHeld: ['Broker {who} resigned as the controller', '[Controller id={who}] Resigned'],
    outside: [
      '[ControllerEventThread controllerId={who}] Starting',
      '[Controller {who}]: Controller starting up',
    ],
  },
  {
    name: 'keepalived',
    kind: 'leader',
    origin: 'acassen/keepalived keepalived/vrrp/vrrp.c',
    enter: ['({key}) Entering MASTER STATE'],
    holds: [
      '({key}) Master received advert',
      '({key}) Received higher prio advert',
      '({key}) Received {*}lower prio{*}forcing new election',
      '({key}) Sending{*}gratuitous ARPs',
    ],
    exitIfHeld: [
      '({key}) Entering BACKUP STATE',
      '({key}) Entering FAULT STATE',
      '({key}) sent 0 priority',
    ],
    outside: [
      '({key}) Entering BACKUP STATE (init)',
      '({key}) Entering FAULT STATE (init)',
      'Starting VRRP child process',
    ],
  },
  {
    name: 'Spring Integration',
    kind: 'leader',
    origin:
      'spring-projects/spring-integration spring-integration-core/…/leader/DefaultCandidate.java',
    enter: ['DefaultCandidate{role={key}, id={who}} has been granted leadership'],
    exit: ['DefaultCandidate{role={key}, id={who}} leadership has been revoked'],
    holds: ['Acquiring the lock for LockContext{role={key}, id={who}, isLeader=true'],
    outside: ['Acquiring the lock for LockContext{role={key}, id={who}, isLeader=false'],
  },
  {
    name: 'RedBeat',
    kind: 'leader',
    origin: 'sibson/redbeat redbeat/schedulers.py',
    enter: ['beat: Acquired lock'],
    holds: ['beat: Extending lock'],
    exit: ['beat: Releasing lock'],
    outside: ['beat: Acquiring lock'],
  },
  {
    name: 'ShedLock',
    kind: 'lock',
    guardsSchedule: true,
    origin: 'lukas-krecan/ShedLock shedlock-core/…/DefaultLockingTaskExecutor.java',
    enter: ["Locked '{key}', lock will be held at most until"],
    exit: [
      "Task finished, lock '{key}' released",
      "Task finished, lock '{key}' will be released at",
    ],
    refused: ["Not executing '{key}'. It's locked"],
    ignore: ["Already locked '{key}'"],
  },
  {
    name: 'Liquibase',
    kind: 'leader',
    origin: 'liquibase/liquibase liquibase-standard/…/lockservice/StandardLockService.java',
    enter: ['Successfully acquired change log lock'],
    exitIfHeld: ['Successfully released change log lock', 'Failed to release change log lock'],
    refused: ['Waiting for changelog lock'],
  },
  {
    name: 'Terraform trace',
    kind: 'leader',
    origin:
      'hashicorp/terraform internal/backend/local/backend_local.go, internal/states/statemgr/filesystem_lock_unix.go',
    // We take the first step after the grant for the `enter`. Only the local backend always logs
    // the release.
    enter: ['backend/local: reading remote state for workspace "{key}"'],
    exitIfHeld: ['statemgr.Filesystem: unlocking'],
    outside: ['backend/local: requesting state lock for workspace "{key}"'],
  },
  {
    name: 'Active Job',
    kind: 'jobs',
    group: 'class',
    origin: 'rails/rails activejob/lib/active_job/log_subscriber.rb',
    enter: ['Performing {class} (Job ID: {key}) from'],
    exit: ['Performed {class} (Job ID: {key}) from'],
    failed: [
      'Error performing {class} (Job ID: {key}) from',
      'Retrying {class} (Job ID: {key}) after',
    ],
  },
  {
    name: 'Sidekiq',
    kind: 'jobs',
    group: 'class',
    origin: 'sidekiq/sidekiq lib/sidekiq/job_logger.rb',
    enter: sidekiq('start'),
    exit: sidekiq('done'),
    failed: sidekiq('fail'),
  },
  // Celery and Airflow are judged by their results (`logsResults`), and a second success is the
  // violation. For them, `refused` lists the delivery of a job, and `enter` its success.
  {
    name: 'Celery',
    kind: 'jobs',
    group: 'class',
    logsResults: true,
    origin: 'celery/celery celery/app/trace.py, celery/worker/strategy.py',
    refused: ['Task {class}[{key}] received', 'Received task: {class}[{key}]'],
    enter: ['Task {class}[{key}] succeeded in'],
    failed: ['Task {class}[{key}] retry:', 'Task {class}[{key}] raised'],
  },
  {
    name: 'Airflow',
    kind: 'jobs',
    logsResults: true,
    origin: 'apache/airflow airflow/models/taskinstance.py',
    refused: ['Executing <Task({*}): {key...}'],
    enter: ['Marking task as SUCCESS. {key...}, start_date=', 'Marking task as SUCCESS. {key...}'],
    failed: ['Marking task as UP_FOR_RETRY', 'Marking task as FAILED'],
  },
  {
    name: 'APScheduler',
    kind: 'schedule',
    origin: 'agronholm/apscheduler apscheduler/executors/base.py',
    enter: ['Running job "{key} (trigger: '],
    exit: [
      'Job "{key} (trigger: {*}" executed successfully',
      'Job "{key} (trigger: {*}" raised an exception',
    ],
  },
  {
    name: 'Quartz history',
    kind: 'schedule',
    origin: 'quartz-scheduler/quartz quartz/…/plugins/history/LoggingJobHistoryPlugin.java',
    enter: ['Job {key} fired (by trigger'],
    exit: ['Job {key} execution complete at', 'Job {key} execution failed at'],
  },
  {
    name: 'Quartz',
    kind: 'schedule',
    origin: 'quartz-scheduler/quartz quartz/…/core/JobRunShell.java',
    enter: ['Calling execute on job {key}'],
  },
  {
    name: 'Celery beat',
    kind: 'schedule',
    origin: 'celery/celery celery/beat.py',
    enter: ['Scheduler: Sending due task {key...} (', 'Scheduler: Sending due task {key...}'],
  },
  {
    name: 'cron',
    kind: 'schedule',
    origin: 'cronie-crond/cronie src/do_command.c',
    enter: [') CMD ({key}){$}'],
    exit: [') CMDEND ({key}){$}'],
  },
  // The remaining programs do not log who has a lock. They are recognised only to show `advice`.
  {
    name: 'Curator',
    kind: 'leader',
    origin: 'apache/curator curator-framework/…/state/ConnectionStateManager.java',
    ignore: [
      'State change: SUSPENDED',
      'State change: LOST',
      'State change: RECONNECTED',
      'checkLeadership with ourPath',
    ],
    advice:
      'Curator logs its connection, and not who leads or has a lock. Only your own lines, such as those of a LeaderLatchListener, say that.',
  },
  {
    name: 'Redisson',
    kind: 'lock',
    origin: 'redisson/redisson redisson/…/RedissonBaseLock.java',
    ignore: [
      'attempt to unlock lock, not locked by current thread',
      "Can't update lock{*} expiration",
    ],
    advice:
      'Redisson logs failures, and no grants. Only your own lines, or the output of `redis-cli monitor`, say who had a lock.',
  },
  {
    name: 'Terraform',
    kind: 'lock',
    origin: 'hashicorp/terraform internal/command/views/state_locker.go',
    ignore: ['Acquiring state lock. This may take', 'Releasing state lock. This may take'],
    advice:
      'Terraform prints "Acquiring state lock" before it has the lock, and only if that is slow. Run it with TF_LOG=trace, or choose a line of the work itself as the entry.',
  },
];
