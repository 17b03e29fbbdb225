// The test of the tutorial: wallets without a cluster.
#include "wallet.h"

#include <gtest/gtest.h>
#include <troupe/actors/entities.h>

TEST(wallet_test, a_payment_moves_only_money_that_is_there) {
  troupe::entity_world<wallet> world;
  EXPECT_EQ(world.ask<wallet>("ann").deposit(50), 50);
  EXPECT_EQ(world.ask<wallet>("ann").pay("bob", 30), 20);
  EXPECT_FALSE(world.ask<wallet>("ann").pay("bob", 30));
  EXPECT_EQ(world.ask<wallet>("bob").balance(), 30);
}
