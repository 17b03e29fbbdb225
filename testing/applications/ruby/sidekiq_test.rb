# Sidekiq: jobs are pushed at one node, and a `sidekiq` process runs at each of the others.
URLS = ENV.fetch('REDIS_PORTS').split(',').map { |port| "redis://127.0.0.1:#{port}/3" }
ENV['REDIS_URL'] = URLS[0]

require_relative 'jobs'
require 'sidekiq/api'

def await(what)
  deadline = Time.now + 60
  until (value = yield)
    raise "not in time: #{what}" if Time.now > deadline

    sleep 0.05
  end
  value
end

def list(name) = Sidekiq.redis { |redis| redis.lrange(name, 0, -1) }

workers = URLS[1..].map do |url|
  spawn({ 'REDIS_URL' => url }, 'sidekiq', '--require', File.join(__dir__, 'jobs.rb'))
end
await('both processes report') { Sidekiq::ProcessSet.new.size == 2 }

Sidekiq::Client.push_bulk('class' => Note, 'args' => (0...200).map { |n| ['numbers', n] })
await('all jobs run') { list('numbers').size >= 200 }

due = Time.now.to_f + 1
Clock.perform_at(due)
ran_at = await('the scheduled job runs') { Sidekiq.redis { |redis| redis.get('ran at') } }
raise 'the scheduled job ran early' if ran_at.to_f < due

jids = [Flaky.perform_async('once', 1), Flaky.perform_async('always', 100)]
# A retry is due after 15 s or more. This is the button "Retry now" of Sidekiq's pages.
jids.each do |jid|
  await('a retry is scheduled') { Sidekiq::RetrySet.new.find_job(jid) }.add_to_queue
end
await('the retry succeeds') { list('succeeded') == ['once'] }
dead = await('the other job is dead') { Sidekiq::DeadSet.new.find_job(jids[1]) }
raise "wrong error: #{dead.item}" unless dead['error_message'] == 'not yet'

Sidekiq::ProcessSet.new.each(&:stop!)
workers.each do |pid|
  _, status = await('a process obeys the order to stop') { Process.wait2(pid, Process::WNOHANG) }
  raise "sidekiq ended with #{status}" unless status.success?
end
raise 'a job did not run exactly once' unless list('numbers').map(&:to_i).sort == (0...200).to_a

stats = Sidekiq::Stats.new
counts = [stats.processed, stats.failed, stats.enqueued, stats.processes_size]
raise "wrong statistics: #{counts}" unless counts == [206, 3, 0, 0]
