// Vote and log in RocksDB: the counterpart of on_disk.h.
#pragma once

#include "rocksdb/on_rocksdb.h"
