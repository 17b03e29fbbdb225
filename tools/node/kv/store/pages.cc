#include "tools/node/kv/store/pages.h"

#include "tools/node/kv/format/plain_bytes.h"

namespace troupe::kv {

pages::ledger pages::read_ledger() {
  return from_bytes<ledger>(find(page_id{}).value_or("")).value_or(ledger());
}

void pages::write_ledger(const ledger& l) { write(page_id{}, as_bytes(l)); }

page_id pages::add(std::string_view bytes) {
  auto l = read_ledger();
  const page_id id{++l.given};
  write_ledger(l);
  write(id, bytes);
  added_ += bytes.size();
  ++pages_added_;
  return id;
}

// A page in the chain ends with the number of the next one.
void pages::drop(page_id id) {
  auto l = read_ledger();
  std::string page(read(id));
  page += as_bytes(l.dropped);
  write(id, page);
  l.dropped = id;
  write_ledger(l);
}

bool pages::has_dropped() { return read_ledger().dropped != page_id{}; }

std::string pages::take_dropped() {
  auto l = read_ledger();
  std::string page(read(l.dropped));
  remove(l.dropped);
  const size_t size = page.size() - sizeof l.dropped;
  l.dropped = plain_at<page_id>(&page[size]);
  write_ledger(l);
  page.resize(size);
  return page;
}

}  // namespace troupe::kv
