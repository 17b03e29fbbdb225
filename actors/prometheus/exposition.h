// The text in which Prometheus gets metrics. The names of metrics and labels are the program's own
// words. The values of labels and the help may be any text.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "../protocol/board/histogram.h"

namespace troupe {

class exposition {
 public:
  using labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  // Begins a family of metrics. Its samples follow, each with other labels.
  void gauge(std::string_view name, std::string_view help) { begin(name, "gauge", help); }
  void counter(std::string_view name, std::string_view help) { begin(name, "counter", help); }
  void histogram(std::string_view name, std::string_view help) { begin(name, "histogram", help); }

  // A family with one sample, without labels.
  void gauge(std::string_view name, std::string_view help, uint64_t value);
  void counter(std::string_view name, std::string_view help, uint64_t value);

  void add(uint64_t value, labels of = {});
  void add_real(double value, labels of = {});
  void add_seconds(duration value, labels of = {});
  // Of counts or bytes.
  void add(const troupe::histogram& h, labels of = {}) { add(h, 1, of); }
  // Of nanoseconds.
  void add_seconds(const troupe::histogram& h, labels of = {}) { add(h, 1e9, of); }

  std::string take() { return std::move(text_); }

 private:
  void begin(std::string_view name, std::string_view type, std::string_view help);
  void add_line(std::string_view suffix, labels of, std::string_view bound,
                const std::string& value);
  void add(const troupe::histogram& h, double per_unit, labels of);

  std::string name_;  // of the family
  std::string text_;
};

}  // namespace troupe
