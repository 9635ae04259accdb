# Adds and runs Sidekiq jobs until the folder $RECORDS has a file "stop", and lists both kinds there under the name $MACHINE.
# The jobs of the queue "live" run at once, and those of "backlog" wait until the end.
require 'sidekiq/api'

MACHINE, RECORDS = ENV.values_at('MACHINE', 'RECORDS')
PAUSE_SECONDS = 0.05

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

def add(queue, id)
  Mail.set(queue: queue).perform_async(queue, id)
  record(queue, 'added', id)
rescue StandardError => e
  raise unless e.class.name.match?(/Connect|Timeout/) || e.message.match?(/LOADING|EXECABORT/)
end

def produce
  (0..).each do |number|
    break if File.exist?("#{RECORDS}/stop")

    %w[live backlog].each { |queue| add(queue, "#{MACHINE}-#{number}") }
    sleep PAUSE_SECONDS
  end
  nil while Sidekiq.redis { |redis| redis.call('RPOPLPUSH', 'queue:backlog', 'queue:live') }
  sleep 1 until Sidekiq::Queue.new('live').size.zero?
  Process.kill('TERM', Process.pid)
end

Sidekiq.configure_server do |config|
  config.logger.level = Logger::WARN
  config.on(:startup) { Thread.new { produce }.abort_on_exception = true }
end
