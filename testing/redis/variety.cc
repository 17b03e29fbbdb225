#include "testing/redis/variety.h"

#include <algorithm>
#include <vector>

namespace troupe::sim {
namespace {

// `#` stands for one of the databases 1 to 3. Reads are in transactions, so that all nodes run
// them.
const std::vector<std::string>& varied_commands() {
  static const std::vector<std::string> all{
      "XADD s MAXLEN ~ 20 * f #",
      "XGROUP CREATE s g 0 MKSTREAM",
      "XGROUP CREATECONSUMER s g c#",
      "XGROUP DELCONSUMER s g c#",
      "XGROUP SETID s g 0",
      "XREADGROUP GROUP g c# COUNT 2 STREAMS s >",
      "XAUTOCLAIM s g c# 10 0",
      "XCLAIM s g c# 0 #-1 FORCE",
      "XACK s g #-1",
      "XDEL s #-1",
      "XTRIM s MAXLEN #",
      "XSETID s 9#-0",
      "XLEN s\nXRANGE s - +\nXREVRANGE s + -\nXREAD STREAMS s 0\nXPENDING s g\nXINFO STREAM s FULL",
      "PFADD h # ## ###\nPFMERGE all h\nPFCOUNT all",
      "GEOADD places #.# 5#.1 p#\nGEOPOS places p#\nGEODIST places p1 p#\nGEOHASH places p#",
      "GEOSEARCHSTORE near places FROMLONLAT 2 52 BYRADIUS #00 km STOREDIST",
      "GEORADIUS places 2 52 #00 km WITHDIST ASC\nGEOSEARCH places FROMMEMBER p# BYBOX 9 9 km",
      R"x(EVAL "return redis.call('restore', 'copy', 50, redis.call('dump', 's'), 'replace')" 0)x",
      R"x(EVAL "redis.call('sadd', 'set', math.random(9), 0) return redis.call('spop', 'set')" 0)x",
      R"x(EVAL_RO "return redis.call('xlen', 's')" 0)x",
      "SPUBLISH shard #\nPUBSUB NUMSUB news\nPUBSUB NUMPAT",
      "MOVE s #",
      "COPY h other DB # REPLACE",
      "SWAPDB # #",
      "SET brief # PX #0\nDBSIZE\nKEYS *",
      "FLUSHDB",
  };
  return all;
}

}  // namespace

void variety::begin(redis_client& who, std::function<void()> done) {
  if (who.chance().chance(0.3)) return consume(who, done);
  std::string lines = "SELECT #\nMULTI\n" + who.chance().one_of(varied_commands()) + "\nEXEC";
  for (char& c : lines)
    if (c == '#') c = static_cast<char>('1' + who.chance().below(3));
  who.listen(lines, 1 + std::ranges::count(lines, '\n'), patience,
             [done](const answer&) { done(); });
}

void variety::consume(redis_client& who, const std::function<void()>& done) {
  const std::string lines = who.chance().chance(0.5)
                                ? "XGROUP CREATE work g 0 MKSTREAM\nXADD work MAXLEN 50 * f v"
                                : "XREADGROUP GROUP g c BLOCK 100 COUNT 2 NOACK STREAMS work >";
  who.ask(lines, patience, [this, done](const answer& a) {
    if (a.outcome() == answer::fate::done) note_success(a);
    if (a.last() != nullptr && a.last()->type == REDIS_REPLY_ARRAY) {
      const redisReply& entries = *a.last()->element[0]->element[1];
      for (size_t i = 0; i < entries.elements; ++i) {
        const auto id = text_of(entries.element[i]->element[0]);
        require(consumed_.insert(id).second, "entry " + id + " is consumed twice");
      }
    }
    done();
  });
}

}  // namespace troupe::sim
