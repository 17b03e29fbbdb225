# Increments `n` for ever with redis-rb. Arguments: the ports of the Sentinels.
require 'redis'

sentinels = ARGV.map { |port| { host: '127.0.0.1', port: port.to_i } }
master = Redis.new(url: 'redis://mymaster', sentinels: sentinels, role: :master, timeout: 1)
loop do
  begin
    master.incr('n')
  rescue Redis::BaseError => e
    warn e.inspect
  end
  sleep 0.05
end
