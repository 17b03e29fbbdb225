// Increments `n` for ever with Jedis. Arguments: the ports of the Sentinels.
import java.util.LinkedHashSet;
import java.util.Set;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.exceptions.JedisException;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;

public class WithJedis {
  public static void main(String[] ports) throws InterruptedException {
    Set<String> sentinels = new LinkedHashSet<>();
    for (String port : ports) sentinels.add("127.0.0.1:" + port);
    int timeoutMs = 1000;
    var pool =
        new JedisSentinelPool("mymaster", sentinels, new GenericObjectPoolConfig<>(), timeoutMs);
    while (true) {
      try (Jedis master = pool.getResource()) {
        master.incr("n");
      } catch (JedisException error) {
        System.err.println(error);
      }
      Thread.sleep(50);
    }
  }
}
