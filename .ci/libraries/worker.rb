# Adds and runs Sidekiq jobs until the folder $RECORDS has a file "stop", and lists both kinds there under the name $MACHINE.
# The "live" jobs run at once, and the "backlog" waits until the end. Each machine has its own queues, so a lost job shows which worker has lost it.
# The "shared" jobs of all machines are in one queue, for which further workers compete. Those workers have $ONLY_WORKS, and add no jobs.
require 'sidekiq/api'

MACHINE, RECORDS = ENV.values_at('MACHINE', 'RECORDS')
PAUSE_SECONDS = 0.05
BURST = 4
PUSH_ONCE = "return redis.call('SADD', KEYS[1], ARGV[1]) == 1 and redis.call('LPUSH', KEYS[2], unpack(ARGV))"

Redis.silence_deprecations = true if defined?(Redis)

def record(queue, kind, id)
  File.write("#{RECORDS}/#{queue}/#{kind}-#{MACHINE}", "#{id}\n", mode: 'a')
end

class Mail
  include Sidekiq::Worker

  def perform(queue, id)
    record(queue, 'completed', id)
  end
end

def push(queue, ids)
  Sidekiq::Client.push_bulk('class' => Mail, 'queue' => "#{queue}-#{MACHINE}", 'args' => ids.map { |id| [queue, id] })
end

# The library resends an unanswered push. This one ignores the repetition, so a job runs twice only if two pops have returned it.
def push_once(queue, ids)
  jobs = ids.map { |id| Sidekiq.dump_json('class' => 'Mail', 'queue' => queue, 'jid' => id, 'args' => [queue, id]) }
  Sidekiq.redis { |redis| redis.call('EVAL', PUSH_ONCE, 2, 'pushed', "queue:#{queue}", *jobs) }
end

def add(queue, ids)
  queue == 'shared' ? push_once(queue, ids) : push(queue, ids)
  ids.each { |id| record(queue, 'added', id) }
rescue StandardError => e
  raise unless e.class.name.match?(/Connect|Timeout/) || e.message.match?(/LOADING|EXECABORT/)
end

# Keeps the worker busy, so that a fault is likely to meet a pop.
def add_burst(number)
  ids = Array.new(BURST) { |index| "#{MACHINE}-#{number}-#{index}" }
  add('live', ids)
  add('shared', ids)
  add('backlog', ids.take(1))
end

def produce
  (0..).each do |number|
    break if File.exist?("#{RECORDS}/stop")

    add_burst(number)
    sleep PAUSE_SECONDS
  end
  nil while Sidekiq.redis { |redis| redis.call('RPOPLPUSH', "queue:backlog-#{MACHINE}", "queue:live-#{MACHINE}") }
  sleep 1 until Sidekiq::Queue.new("live-#{MACHINE}").size.zero?
  Process.kill('TERM', Process.pid)
end

Sidekiq.configure_server do |config|
  config.logger.level = Logger::WARN
  config.on(:startup) { Thread.new { produce }.abort_on_exception = true } unless ENV.key?('ONLY_WORKS')
end
