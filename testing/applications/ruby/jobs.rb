# The jobs of sidekiq_test.rb. Sidekiq takes its server from REDIS_URL.
require 'sidekiq'

Redis.silence_deprecations = true # Debian's redis gem is newer than its Sidekiq.
Sidekiq.options[:poll_interval_average] = 0.5 # Else a due job waits for up to 15 s.

class Note
  include Sidekiq::Worker

  def perform(list, value)
    Sidekiq.redis { |redis| redis.rpush(list, value) }
  end
end

class Clock
  include Sidekiq::Worker

  def perform
    Sidekiq.redis { |redis| redis.set('ran at', Time.now.to_f) }
  end
end

class Flaky
  include Sidekiq::Worker
  sidekiq_options retry: 1

  def perform(name, failures)
    raise 'not yet' if Sidekiq.redis { |redis| redis.incr("attempts:#{name}") } <= failures

    Note.perform_async('succeeded', name)
  end
end
